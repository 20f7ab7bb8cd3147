# shellcheck shell=bash
# Runs the parts of infra/test.sh as background jobs, and prints one summary of them.
# Needs lab/common.sh.

PARTS=()
# By title: the process of each part that has not been awaited, and the stem of its files.
declare -A PART_PIDS=() PART_FILES=()
FAILURES_SHOWN_MAX=20

# start_part TITLE COMMAND...: runs the command in the background, in its own process group.
start_part() {
  PARTS_DIR=${PARTS_DIR:-$(mktemp -d)}
  local file=$PARTS_DIR/${#PARTS[@]} began=$SECONDS
  PARTS+=("$1")
  PART_FILES[$1]=$file
  : >"$file.output"
  set -m
  (
    "${@:2}" && result=passed || result=FAILED
    say "$result $((SECONDS - began)) s" >"$file.result"
  ) </dev/null >"$file.output" 2>&1 &
  set +m
  PART_PIDS[$1]=$!
}

# await_part TITLE: waits for the part, and fails if it has failed.
await_part() {
  wait "${PART_PIDS[$1]}" || true
  unset 'PART_PIDS[$1]'
  grep --quiet --no-messages '^passed' "${PART_FILES[$1]}.result"
}

# follow_part TITLE: like await_part, and prints the output as it comes.
follow_part() {
  step "$1"
  tail --lines=+1 --follow --sleep-interval=0.2 --pid="${PART_PIDS[$1]}" "${PART_FILES[$1]}.output"
  await_part "$1"
}

# finish_part TITLE: like await_part, and prints the output if the part has failed.
finish_part() {
  await_part "$1" && return
  step "$1"
  cat "${PART_FILES[$1]}.output"
  return 1
}

# summarize_part TITLE: the result, and the lines in which the runners count and name their tests.
summarize_part() {
  local file=${PART_FILES[$1]} result=stopped time=''
  [[ ! -e $file.result ]] || read -r result time <"$file.result"
  printf '%-7s %6s  %s\n' "$result" "$time" "$1"
  {
    sed -En '/^[0-9]+ passed, /p; s/^(\w+: [0-9]+ seeds),.*/\1/p; / rows have covered /p' "$file.output"
    grep -E '^FAIL(ED:)? |^ +again: ' "$file.output" | sed "${FAILURES_SHOWN_MAX}{a and more, see above
q}"
    grep '^skipped: ' "$file.output"
    grep '^long tests left out: ' "$file.output" | fold --spaces --width=84
  } | sed 's/^/                /' || true
}

# Stops the parts that still run, and prints the summary.
end_parts() {
  local pid title
  for pid in "${PART_PIDS[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
  step summary
  for title in "${PARTS[@]}"; do summarize_part "$title"; done
  rm -rf -- "${PARTS_DIR:-}"
}
