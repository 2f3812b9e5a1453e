name: Quorate
description: Check protocol specs, and show counterexamples beside the lines of a pull request
author: The Quorate authors
branding:
  icon: check-circle
  color: blue

inputs:
  arguments:
    description: Arguments of `quorate ci`, separated by spaces, such as `--time-limit 5m specs`
    default: ""
  sarif:
    description: >-
      Whether to upload the results to code scanning: `true`, `false`, or `auto`, which does not fail if the repository
      lacks code scanning or the job lacks the permission
    default: auto
  category:
    description: A name for these results in code scanning, if one job uses the action more than once
    default: ""

outputs:
  exit-code:
    description: The exit code of `quorate ci`
    value: ${{ steps.check.outputs.exit-code }}
  outcome:
    description: The name of the exit code, such as `ok` or `violated`
    value: ${{ steps.check.outputs.outcome }}
  reports:
    description: A directory with `quorate.sarif`, `quorate.xml` (JUnit), `quorate.html` and `traces` (ITF)
    value: ${{ steps.install.outputs.reports }}

runs:
  using: composite
  steps:
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
      id: python
      with:
        python-version: "3.15"
        update-environment: false

    # The job's environment stays as it is, so each step says where libpython is. Self-hosted runners need that.
    # `-I` keeps Python from importing modules of the checkout, which a pull request can add.
    # An editable installation compiles nothing. Each job would do so again, whereas the cache keeps compiled code.
    - name: Install Quorate
      id: install
      shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        USE: ${{ github.job }} ${{ toJSON(matrix) }} ${{ inputs.category }} ${{ inputs.arguments }}
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        home="$RUNNER_TEMP/quorate"
        "$PYTHON" -I -m venv "$home/environment"
        "$home/environment/bin/pip" install --quiet --disable-pip-version-check --editable "$GITHUB_ACTION_PATH"
        use=$(printf %s "$USE" | cksum | cut -d ' ' -f 1) # each use has its own cache entry and reports
        mkdir -p "$home/reports-$use"
        printf '%s\n' "home=$home" "use=$use" "reports=$home/reports-$use" >> "$GITHUB_OUTPUT"

    - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ steps.install.outputs.home }}/cache
        key: quorate-${{ runner.os }}-${{ steps.install.outputs.use }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: |
          quorate-${{ runner.os }}-${{ steps.install.outputs.use }}-
          quorate-${{ runner.os }}-

    - name: Check the specs
      id: check
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        PYTHON: ${{ steps.python.outputs.python-path }}
        HOME_OF_QUORATE: ${{ steps.install.outputs.home }}
        REPORTS: ${{ steps.install.outputs.reports }}
        QUORATE_CACHE: ${{ steps.install.outputs.home }}/cache
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        set -f # the shell splits the arguments into words, and expands no patterns in them
        # To cancel a step, the runner signals only the process that it has started.
        # shellcheck disable=SC2086
        exec "$HOME_OF_QUORATE/environment/bin/quorate" ci --sarif "$REPORTS/quorate.sarif" \
          --junit "$REPORTS/quorate.xml" --html "$REPORTS/quorate.html" --itf "$REPORTS/traces" $ARGUMENTS

    - uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      if: ${{ always() && steps.check.outcome != 'skipped' }} # a job that runs out of time counts as cancelled
      with:
        path: ${{ steps.install.outputs.home }}/cache
        key: quorate-${{ runner.os }}-${{ steps.install.outputs.use }}-${{ github.run_id }}-${{ github.run_attempt }}

    # GitHub ignores `suppressions`, and a category in the file takes precedence over that of the job.
    - name: Prepare the results for code scanning
      id: scanning
      if: ${{ !cancelled() && steps.check.outputs.exit-code != '' && (inputs.sarif == 'auto' || inputs.sarif == 'true') }}
      shell: bash
      env:
        HOME_OF_QUORATE: ${{ steps.install.outputs.home }}
        PYTHON: ${{ steps.python.outputs.python-path }}
        REPORTS: ${{ steps.install.outputs.reports }}
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        [ -f "$REPORTS/quorate.sarif" ] || exit 0
        "$PYTHON" -I -c '
        import json, sys
        log = json.load(sys.stdin)
        for run in log["runs"]:
            del run["automationDetails"]
            run["results"] = [result for result in run["results"] if "suppressions" not in result]
        json.dump(log, sys.stdout)
        ' < "$REPORTS/quorate.sarif" > "$HOME_OF_QUORATE/upload.sarif"
        echo "file=$HOME_OF_QUORATE/upload.sarif" >> "$GITHUB_OUTPUT"

    - uses: github/codeql-action/upload-sarif@8aad20d150bbac5944a9f9d289da16a4b0d87c1e # v4.36.2
      if: ${{ !cancelled() && steps.scanning.outputs.file != '' }}
      continue-on-error: ${{ inputs.sarif == 'auto' }}
      with:
        sarif_file: ${{ steps.scanning.outputs.file }}
        category: ${{ inputs.category }}
