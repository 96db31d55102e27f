#!/bin/sh
# Starts the desk by a double click in the Finder.
exec "$(dirname "$0")/carbonledger" desk
