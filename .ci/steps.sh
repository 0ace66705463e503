# Sourced. `step COMMAND...` runs a command under a heading, and `finish` lists how long each took.

durations=()

step() {
  local began=$SECONDS
  printf '\n== %s (%ss)\n' "$*" "$began"
  "$@"
  durations+=("$(printf '%6s s  %s' $((SECONDS - began)) "$*")")
}

finish() {
  printf '\n== Steps\n'
  printf '%s\n' "${durations[@]}"
  printf '\nall held after %ss\n' "$SECONDS"
}
