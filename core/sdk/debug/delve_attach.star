# Delve's side of `dlab debug`: stops the waiting node in the next function of the learner that runs.
# debug_node.h describes the notes. Starlark cannot read the environment, so dlab defines FOLDER before this text.

def note(letter):
    write_file(FOLDER + "/notes", letter)

def entry_points():
    """The start of each of the learner's functions. The compiler's wrappers have no source file."""
    names = functions("^(main\\.|dlab/)").Funcs
    found = [find_location({"GoroutineID": -1}, "/^" + quoted(name) + "$/", False, []).Locations for name in names]
    return [location.PC for locations in found for location in locations if location.File.endswith(".go")]

def quoted(name):
    return "".join([c if c.isalnum() or c == "_" or ord(c) > 127 else "\\" + c for c in name.codepoints()])

def return_point():
    """A node with its own read loop is inside its code already."""
    frames = [frame.Location for frame in stacktrace(1, 100).Locations if frame.Location.Function]
    return [frame.PC for frame in frames if frame.Function.Name_.startswith(("main.", "dlab/"))][:1]

def enter_body(thread):
    """At the line `func(...) {`, a closure's captured variables are not in scope yet."""
    line = read_file(thread.File).splitlines()[thread.Line - 1].split("//")[0].strip()
    if "func" in line and line.endswith("{"):
        raw_command("next")

def command_event(args):
    "Prints the recorded event that the node is handling."
    print(read_file(FOLDER + "/event").strip())

def main():
    addresses = {address: None for address in entry_points() + return_point()}
    breakpoints = [create_breakpoint({"Addr": address}).Breakpoint.ID for address in addresses]
    note("a")
    state = raw_command("continue").State
    note("s")
    if not state.Exited:
        for number in breakpoints:
            clear_breakpoint(number)
        enter_body(state.CurrentThread)
        dlv_command("list")
