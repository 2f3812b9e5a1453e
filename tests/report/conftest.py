"""The browsers for the tests of pages."""

from collections.abc import Iterator

import pytest

from tests.browsers import Browser, needs_chromium, needs_firefox, start_chromium, start_firefox


@pytest.fixture(
    scope="module",
    params=[
        pytest.param(start_chromium, id="chromium", marks=needs_chromium),
        pytest.param(start_firefox, id="firefox", marks=needs_firefox),
    ],
)
def browser(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with request.param(tmp_path_factory.mktemp("profile")) as browser:
        yield browser
