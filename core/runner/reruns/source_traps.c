#include "source_lines.h"

#define NAME "[A-Za-z_][A-Za-z_0-9]*"
#define PATH "[A-Za-z_][A-Za-z_0-9.]*"
#define START "^[ \t]*"
#define EQUALS " *[!=]==? *"
#define END " *[);&|?]"
#define ARGUMENTS "\\([^()]*(\\([^()]*\\)[^()]*)*\\)"

#define C_STRING "(char) \\*(" NAME ") = (dlab_string\\(|dlab_format\\(|m(sg)?->(src|type);)"
#define C_MESSAGE "(dlab_msg) \\*(" NAME ")"
#define C_EQUALS "== and != compare the addresses of strings, not their text. Use strcmp"
#define JAVA_STRING "\\.(src|dest|type|asString)\\(\\)"
#define JAVA_EQUALS "== and != compare the identity of Java's strings, not their text. Use equals"
#define JS_ARRAY "(const|let|var) (" NAME ")(: [^=]+)? = \\[.*\\];?$"
#define JS_COLLECTION "(const|let|var) (" NAME ")(: [^=]+)? = new (Set|Map)[(<]"
#define REAL_CLOCK(now) "this reads the machine's clock, which does not follow simulated time. Use " now
#define BEFORE_INIT "main runs before init arrives, so the node's name and the list of nodes are still empty here. " \
	"Read them in a handler"
#define DISCARDED "this call returns a new value and changes nothing. Assign its result"
#define ALWAYS_TRUE "the string after the \"or\" is not compared, so this condition is always true"

const struct source_trap source_traps[] = {
	{ ".c", C_STRING, "[( ]@" EQUALS "(@" END "|" NAME "(\\[|->|\\.)|dlab_)|(]|(->|\\.)" NAME ")" EQUALS "@" END,
		C_EQUALS, false },
	{ ".c", C_MESSAGE, "[( ]@->(src|type)" EQUALS "[a-z]|" EQUALS "@->(src|type)" END, C_EQUALS, false },
	{ ".c", NULL, "[a-z)]" EQUALS "dlab_(node_id|string)" ARGUMENTS END "|[( ]dlab_(node_id|string)" ARGUMENTS EQUALS
		"[a-z]", C_EQUALS, false },
	{ ".c", "^(int) (main)\\(", "dlab_node_(id|count)\\(", BEFORE_INIT, false },

	{ ".go", NULL, START "(" NAME ") := (\\1 [-+] |append\\(\\1,)",
		":= makes a new variable, so the outer one with this name does not change. Use =", false },
	{ ".go", "^(func) \\((" NAME ") " NAME "\\) " NAME "\\([^()]*\\) \\{", START "@\\." NAME "(\\+\\+|--| [-+]?= )",
		"this method has a value receiver, so it changes only a copy of the struct. Use a pointer receiver", false },
	{ ".go", "^(func) (main)\\(", "^\t(" PATH " :?= |for ).*\\bn(ode)?\\.IDs?\\b[^}]*$", BEFORE_INIT, false },
	{ ".go", NULL, "time\\.(AfterFunc|After|NewTicker|NewTimer|Tick)\\(",
		"this timer waits in real time, which a simulated run does not wait for. Use n.Timer", true },
	{ ".go", NULL, "time\\.Since\\(|time\\.Now\\(\\)\\.(Sub|After|Before)\\(", REAL_CLOCK("n.Now()"), true },

	{ ".java", NULL, "(" JAVA_STRING "|node\\.id\\(\\))" EQUALS "(\"|[a-mo-zA-Z]|n[^u])", JAVA_EQUALS, false },
	{ ".java", NULL, "[a-zA-Z\")]" EQUALS "([a-zA-Z.]+" JAVA_STRING "|node\\.id\\(\\))" END, JAVA_EQUALS, false },
	{ ".java", "\\b(String) (" NAME ") *[=:,;)]", "@" EQUALS "(@" END "|\")", JAVA_EQUALS, false },
	{ ".java", "\\b(Long|Integer) (" NAME ") *[=:,;)]", "[(&|] ?@" EQUALS "@" END,
		"== and != compare the identity of boxed numbers, which differs outside -128 to 127. Use equals", false },
	{ ".java", "\\b(String) (" NAME ") *[=:,;)]", START "@\\.(concat|replace|trim|substring)" ARGUMENTS ";",
		DISCARDED, false },
	{ ".java", NULL, START "(" PATH ") = \\1\\+\\+;",
		"x = x++ assigns the old value, so x does not change. Write x++", false },
	{ ".java", NULL, "\\.split\\(\"[.|]\"[,)]", "split takes a regular expression, in which this character is special. "
		"Use Pattern.quote", false },
	{ ".java", NULL, "System\\.(currentTimeMillis|nanoTime)\\(", REAL_CLOCK("node.now()"), true },

	{ ".js", JS_ARRAY, "(if|while|return) .*[^ ] in @" END,
		"`in` tests the indices of an array, not its items. Use includes, or a Set", false },
	{ ".js", JS_COLLECTION, " in @" END "|@\\.length\\b|Object\\.(keys|values|entries)\\(@\\)",
		"the items of a Set or Map are not its properties. Use has, size or for...of", false },
	{ ".js", NULL, "\\.fill\\((\\[|\\{|new )",
		"fill puts one and the same object into every slot. Use Array.from", false },
	{ ".js", NULL, "if \\(!?" PATH "\\.indexOf" ARGUMENTS "\\)", "indexOf gives -1 for a missing item, which counts as "
		"true, and 0 for the first. Use includes", false },
	{ ".js", NULL, "\\.map\\(parseInt\\)", "map passes the index as parseInt's radix. Use Number", false },
	{ ".js", NULL, START PATH "\\.(concat|slice)" ARGUMENTS ";", DISCARDED, false },
	{ ".js", NULL, "if \\(.*== \"[^\"]*\" \\|\\| \"[^\"]+\"\\)", ALWAYS_TRUE, false },

	{ ".py", NULL, "^ +(sorted|" PATH "\\.(union|difference|intersection))" ARGUMENTS "$", DISCARDED, false },
	{ ".py", NULL, "if .*== \"[^\"]*\" or \"[^\"]+\":", ALWAYS_TRUE, false },
	{ ".py", NULL, "time\\.(time|monotonic)\\(\\) *[-+<>]|[<>]=? *time\\.(time|monotonic)\\(",
		REAL_CLOCK("node.now()"), true },

	{ ".rs", NULL, START PATH "\\.clone\\(\\)\\.(push|insert|remove|extend|clear)\\(",
		"this changes a clone, which is then dropped", false },
	{ ".rs", NULL, "\\.elapsed\\(\\)", REAL_CLOCK("node.now()"), true },
	{ NULL, NULL, NULL, NULL, false },
};
