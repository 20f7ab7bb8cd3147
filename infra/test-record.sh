# shellcheck shell=bash
# Records the parts of infra/test.sh --full that have passed, so that an interrupted run resumes.
# The record is in the git directory, which outlasts the caches. Needs lab/common.sh and owner.sh.

# Both are empty while nothing is recorded or skipped.
RECORD_DIR='' RECORD_TREE=''

in_checkout() { as_owner git -C "$ROOT" --no-optional-locks "$@"; }

# Prints the id of the commit's tree. Fails if the files differ from it.
clean_tree() {
  local changes
  [[ -e $ROOT/.git ]] && changes=$(in_checkout status --porcelain --untracked-files=normal) &&
    [[ -z $changes ]] && in_checkout rev-parse 'HEAD^{tree}'
}

open_record() {
  RECORD_TREE=$(clean_tree) || return 0
  RECORD_DIR=$(in_checkout rev-parse --path-format=absolute --git-common-dir)/shoal-tests
  as_owner mkdir -p "$RECORD_DIR/$RECORD_TREE"
}

# record_file COMMAND...: prints the file that records the command's success, or nothing without a
# record. Variables such as SHOAL_LAB_ROOT change what a command tests, so they belong to its name.
record_file() {
  [[ -n $RECORD_DIR ]] || return 0
  local name sum
  sum=$({
    printf '%s\0' "$@"
    for name in $(compgen -e SHOAL); do printf '%s\0' "$name=${!name}"; done
  } | sha256sum)
  say "$RECORD_DIR/$RECORD_TREE/${sum:0:32}"
}

# write_record FILE: stores stdin, unless the checkout has changed since the run began.
write_record() {
  [[ -n $1 && $(clean_tree) == "$RECORD_TREE" ]] || return 0
  as_owner tee "$1.new" >/dev/null && as_owner mv "$1.new" "$1"
}

# explain_record COUNT: COUNT is the number of parts that the record has saved.
explain_record() {
  if [[ -z $RECORD_DIR ]]; then
    say 'The checkout is not a clean commit, so this run has neither skipped nor recorded a part.'
  elif [[ $(clean_tree) != "$RECORD_TREE" ]]; then
    say 'The checkout has changed during the run. The parts that ended after that are not recorded.'
  fi
  (($1 == 0)) || say "$1 of these parts had passed on this commit before, and did not run again." \
    "To start afresh: rm -r $(printf %q "$RECORD_DIR")"
}
