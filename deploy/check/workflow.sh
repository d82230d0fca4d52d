#!/usr/bin/env bash
# Checks the GitHub workflow with actionlint.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
conda_tools
actionlint "$root"/.github/workflows/*.yml
echo "actionlint accepts the workflow"
