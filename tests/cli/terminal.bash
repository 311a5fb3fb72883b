# shellcheck shell=bash disable=SC2154
# For the scripts that look at a real terminal (tmux), which source it after harness.bash. They see only whole frames,
# in the way that tmux_terminal.py explains.
terminals=0 shell= # each terminal is a server of its own: one that ends may still hold its socket
in_tmux() { tmux -S "$work/.tmux-$terminals" -f /dev/null "$@"; }
trap 'close_terminal; remove_work' EXIT

start() { # WIDTH HEIGHT COMMAND...: in a shell that stays, as a person's does
	local variables="PS1='prompt> ' LC_ALL=${LANGUAGE_HERE:-C.UTF-8} ${EXTRA:-TERM=tmux-256color}"
	close_terminal
	terminals=$((terminals + 1))
	shell=$(in_tmux new-session -dPF '#{pane_pid}' -x "$1" -y "$2" "exec env -u TMUX $variables bash --norc --noprofile")
	shift 2
	shows 'prompt>' && keys -l "$*" && keys Enter
}
close_terminal() { # also waits for the programs to end, because they write to their folders until then
	[ -n "$shell" ] || return 0
	in_tmux kill-server
	eventually terminal_is_empty
	shell=
}
terminal_processes() { ps -o pid= -o state= -s "$shell" | awk '$2 != "Z" { print $1 }'; }
terminal_is_empty() { [ -z "$(terminal_processes)" ]; }
keys() { in_tmux send-keys "$@"; }

# Writes the screen to the file `shown`, and with its colours to `styled`. It fails in the middle of a frame.
capture() {
	local rows
	mapfile -t rows < <(in_tmux display -p '#{cursor_flag}' \; display -p '#{pane_height}' \; \
		capture-pane -p \; capture-pane -pe)
	[ "${rows[0]:-}" = 1 ] || return 1
	printf '%s\n' "${rows[@]:2:rows[1]}" > shown
	printf '%s\n' "${rows[@]:2+rows[1]}" > styled
}
frame_passes() { capture && "$@"; }
looks() { # COMMAND...: until it succeeds on a whole frame
	eventually frame_passes "$@" && return 0
	in_tmux capture-pane -p | sed 's/^/    | /'
	return 1
}
shows() { looks has "$1" shown; } # TEXT
hasnt_now() { hasnt "$1" shown; }
gone() { looks hasnt_now "$1"; }

tests_in() { # FOLDER: the processes of `dlab test` and of Python nodes that run there
	local pid
	for pid in $(processes_with cwd "$1"); do
		[[ $(tr '\0' ' ' < "/proc/$pid/cmdline") =~ ^dlab\ test\ |python ]] && echo "$pid"
	done 2> /dev/null
}
has_ended() { [ ! -e "/proc/$1/cwd" ]; }
have_ended() { # PID...: waits for them
	local pid
	for pid; do
		eventually has_ended "$pid" || return 1
	done
}
# shellcheck disable=SC2046
no_tests_in() { have_ended $(tests_in "$1"); }
