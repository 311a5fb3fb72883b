#!/bin/sh
# Gradescope runs this script once, as root, to build the autograder's image.
set -e
LANGUAGES="python c go javascript java rust"
export DEBIAN_FRONTEND=noninteractive
cd /autograder/source
chmod -R 755 dlab # unpacking a zip file may lose the modes
# shellcheck disable=SC2086 # one word for each language
sh dlab/share/dlab/docker/grade/install-languages $LANGUAGES
# Install any other packages that your labs need here.

if [ -f dlab_package.deb ] && apt-get install -y --no-install-recommends ./dlab_package.deb && dlab --version; then
	# Gradescope does not allow the sandbox, so a submission could otherwise run a reference solution.
	rm -rf /usr/share/dlab/solutions /usr/share/dlab/tests
else
	cp -Rp dlab /opt
	ln -sf /opt/dlab/bin/dlab /usr/local/bin
	/opt/dlab/bin/dlab --version || {
		echo "This autograder has no dlab that runs here. Package it again with dlab's archive for x86-64." >&2
		exit 1
	}
fi
chmod 700 /autograder/source
