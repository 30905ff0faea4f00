# SPDX-License-Identifier: GPL-2.0
"""Python in a guest, where it needs PYTHONHOME=/python."""

import pathlib
import py_compile
import sys
import sysconfig

from common import tool

LIST_MODULES = """
import site, sys
sys.path[:0] = sys.argv[2:]
exec("import " + sys.argv[1])
for name, module in list(sys.modules.items()):
    if path := getattr(module, "__file__", None):
        print(name, path)
"""


def python_files(work, modules, *path):
    """This interpreter and what `modules` import, compiled here because emulation is slow."""
    library = work / "python/lib" / pathlib.Path(sysconfig.get_path("stdlib")).name
    files = [f"{work}/python:/python", f"{sys.executable}:/bin/python3"]
    for line in tool(sys.executable, "-Bc", LIST_MODULES, modules, *path).splitlines():
        name, source = line.split(" ", 1)
        target = library.joinpath(*name.split("."))
        if source.endswith(".so"):
            directory = target.parent if "." in name else library / "lib-dynload"
            files.append(f"{source}:/{directory.relative_to(work)}/")
        elif name != "os.path":
            package = source.endswith("__init__.py")
            py_compile.compile(source, f"{target}{'/__init__' * package}.pyc", doraise=True)
    return files
