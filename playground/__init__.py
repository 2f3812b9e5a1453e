"""The build of the playground, a static web page that checks and proves specs.

It runs Python and Z3 as WebAssembly. `package.json` pins Pyodide and the wheel of Z3, which must fit each other. The
host needs no special headers, and the page loads nothing from other sites.
"""
