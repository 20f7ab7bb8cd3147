# shellcheck shell=bash
# Runs the parts of infra/test.sh as background jobs, and prints one summary of them.
# Needs lab/common.sh and test-record.sh.

PARTS=()
# By title: the process of each part that has not been awaited, the stem of each part's files, and
# the parts that have passed in an earlier run.
declare -A PART_PIDS=() PART_FILES=() PARTS_RECORDED=()
FAILURES_SHOWN_MAX=20
# The lines in which the runners count their tests, and all that the summary shows of a success.
COUNT_LINES='^[0-9]+ passed, |^\w+: [0-9]+ seeds,| rows have covered '
REPORT_LINES="$COUNT_LINES|^skipped: |^long tests left out: "

# start_part TITLE COMMAND...: runs the command in the background, in its own process group, unless
# the record says that it has passed.
start_part() {
  PARTS_DIR=${PARTS_DIR:-$(mktemp -d)}
  local file=$PARTS_DIR/${#PARTS[@]} began=$SECONDS record
  PARTS+=("$1")
  PART_FILES[$1]=$file
  record=$(record_file "${@:2}")
  # A record has the result and then the report. A power cut can leave it empty.
  if [[ -s $record ]]; then
    PARTS_RECORDED[$1]=true
    head --lines=1 "$record" >"$file.result"
    tail --lines=+2 "$record" >"$file.output"
    return
  fi
  : >"$file.output"
  set -m
  (
    "${@:2}" && result=passed || result=FAILED
    say "$result $((SECONDS - began)) s" >"$file.result"
    [[ $result != passed ]] ||
      { cat "$file.result" && grep -E "$REPORT_LINES" "$file.output"; } | write_record "$record"
  ) </dev/null >"$file.output" 2>&1 &
  set +m
  PART_PIDS[$1]=$!
}

part_is_running() { [[ -n ${PART_PIDS[$1]:-} ]] && kill -0 "${PART_PIDS[$1]}" 2>/dev/null; }

part_has_passed() { grep --quiet --no-messages '^passed' "${PART_FILES[$1]}.result"; }

# await_part TITLE: waits for the part, and fails if it has failed.
await_part() {
  [[ -n ${PARTS_RECORDED[$1]:-} ]] || wait "${PART_PIDS[$1]}" || true
  unset 'PART_PIDS[$1]'
  part_has_passed "$1"
}

# follow_part TITLE: like await_part, and prints the output as it comes.
follow_part() {
  if [[ -n ${PARTS_RECORDED[$1]:-} ]]; then
    step "$1: passed in an earlier run"
  else
    step "$1"
    tail --lines=+1 --follow --sleep-interval=0.2 --pid="${PART_PIDS[$1]}" "${PART_FILES[$1]}.output"
  fi
  await_part "$1"
}

# finish_part TITLE: like await_part, and prints the output if the part has failed.
finish_part() {
  await_part "$1" && return
  step "$1"
  cat "${PART_FILES[$1]}.output"
  return 1
}

# run_files JOBS KIND NAMES COMMAND...: runs a part for each line of NAMES, JOBS of them at a time.
# The command gets the name's test file. Prints the output of each part when it has ended.
run_files() {
  local jobs=$1 kind=$2 waiting title failed=0
  local -A running=()
  mapfile -t waiting <<<"$3"
  while ((${#waiting[@]} + ${#running[@]} > 0)); do
    if ((${#waiting[@]} > 0 && ${#running[@]} < jobs)); then
      title="$kind ${waiting[0]}"
      start_part "$title" "${@:4}" "${waiting[0]}.test.ts"
      running[$title]=true waiting=("${waiting[@]:1}")
    else
      sleep 0.2
    fi
    for title in "${!running[@]}"; do
      ! part_is_running "$title" || continue
      unset 'running[$title]'
      follow_part "$title" || failed=1
    done
  done
  return "$failed"
}

# summarize_part TITLE: the result, and the lines in which the runners count and name their tests.
summarize_part() {
  local file=${PART_FILES[$1]} result=stopped time=''
  [[ ! -e $file.result ]] || read -r result time <"$file.result"
  printf '%-7s %6s  %s\n' "$result" "$time" "$1${PARTS_RECORDED[$1]:+ (in an earlier run)}"
  {
    grep -E "$COUNT_LINES" "$file.output" | sed -E 's/^(\w+: [0-9]+ seeds),.*/\1/'
    grep -E '^FAIL(ED:)? |^ +again: ' "$file.output" | sed "${FAILURES_SHOWN_MAX}{a and more, see above
q}"
    grep '^skipped: ' "$file.output"
    grep '^long tests left out: ' "$file.output" | fold --spaces --width=84
  } | sed 's/^/                /' || true
}

# Stops the parts that still run, and prints the summary. The parts that have not passed come last,
# because a full run has more than fit on a screen.
end_parts() {
  local pid title
  for pid in "${PART_PIDS[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
  step summary
  for title in "${PARTS[@]}"; do ! part_has_passed "$title" || summarize_part "$title"; done
  for title in "${PARTS[@]}"; do part_has_passed "$title" || summarize_part "$title"; done
  rm -rf -- "${PARTS_DIR:-}"
}
