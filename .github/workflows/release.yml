# Publishes a version on PyPI when its tag is pushed: `git tag v1.2.3 && git push origin v1.2.3`.
# PyPI must know this workflow and the environment `pypi` as a trusted publisher of `quorate-checker`.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: release
  cancel-in-progress: false

jobs:
  test:
    permissions:
      contents: read
      security-events: write # one of the tests uploads SARIF
    uses: ./.github/workflows/test.yml

  build:
    name: Source distribution
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - name: Build
        run: pip install -q build && python -m build --sdist
      - name: Compare the tag with the version of the package
        run: test -f "dist/quorate_checker-${GITHUB_REF_NAME#v}.tar.gz"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: source
          path: dist
          if-no-files-found: error

  wheel:
    name: Wheel for ${{ matrix.system }}
    needs: build
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    strategy:
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, macos-15-intel]
    steps:
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: source
          path: dist
      - name: Build, and check a module without a compiler # the settings are in pyproject.toml
        run: pip install -q 'cibuildwheel>=4.4,<5' && cibuildwheel --output-dir wheels dist/*.tar.gz
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: wheel-${{ matrix.system }}
          path: wheels
          if-no-files-found: error

  try:
    name: The wheel with Python ${{ matrix.python }} on ${{ matrix.system }}
    needs: wheel
    runs-on: ${{ matrix.system }}
    timeout-minutes: 10
    permissions:
      contents: read
    strategy:
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, macos-15-intel]
        python: ["3.14", "3.15"]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: ${{ matrix.python }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: wheel-${{ matrix.system }}
          path: dist
      - name: Install the wheel in an empty environment
        run: python -m venv "$RUNNER_TEMP/empty" && "$RUNNER_TEMP/empty/bin/pip" install -q dist/*.whl
      - name: Explore and prove a spec outside of the checkout
        run: |
          cd "$RUNNER_TEMP"
          empty/bin/quorate examples paxos --out .
          empty/bin/quorate check --engine plain --html paxos.html paxos.spec
          empty/bin/quorate prove paxos.spec

  publish:
    name: Publish on PyPI
    needs: [test, try]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: pypi
    permissions:
      id-token: write # for trusted publishing
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: "{source,wheel-*}"
          merge-multiple: true
          path: dist
      - uses: pypa/gh-action-pypi-publish@cef221092ed1bacb1cc03d23a2d87d1d172e277b # v1.14.0
