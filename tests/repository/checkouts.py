"""Git repositories for tests of the packaging."""

import subprocess


def git(directory, *arguments):
    settings = ("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false")
    ran = subprocess.run(["git", *settings, *arguments], cwd=directory, capture_output=True, text=True, timeout=60)
    assert ran.returncode == 0, ran.stderr
    return ran.stdout.strip()


def commit(directory):
    """Commit all files, and return the start of the commit's hash."""
    git(directory, "add", "--all")
    git(directory, "commit", "--allow-empty", "--message", "change")
    return git(directory, "rev-parse", "HEAD")[:9]
