"""Generates the messages before every build. A source distribution has them already, and lacks the generator."""

import runpy
from pathlib import Path

from setuptools import setup

generator = Path(__file__).with_name("generate.py")
if generator.exists():
    runpy.run_path(str(generator), run_name="__main__")
setup()
