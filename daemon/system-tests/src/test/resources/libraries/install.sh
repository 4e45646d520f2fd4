#!/bin/sh
# Usage: install.sh CHECKOUT PYTHON|JAVASCRIPT
# Builds a job library's package, and installs it with its driver in the current directory. It needs no network.
set -eu
tools=$1/target/libraries
cp "$(dirname "$0")"/driver.* .
if [ "$2" = PYTHON ]; then
    cp "$(dirname "$0")/celery_app.py" .
    "$tools/python/bin/python" -m pip install --no-index --no-build-isolation --no-deps --target . "$1/client/python"
else
    PATH=$tools/nodejs/bin:$PATH
    echo '{}' >package.json
    npm pack --offline --ignore-scripts "$1/client/javascript"
    npm install --offline --ignore-scripts --no-audit ./quorumlog-*.tgz "$tools/node/node_modules/@redis/client"
fi
