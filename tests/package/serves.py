"""Checks that an installed dlab can serve a cluster. It needs no other file of the tests. usage: serves.py DLAB"""
import http.client
import json
import re
import subprocess
import sys

with subprocess.Popen([sys.argv[1], "run", "echo", "--serve", "--port", "0"], stdin=subprocess.DEVNULL,
                      stdout=subprocess.PIPE, text=True) as dlab:
    try:
        banner = next(line for line in dlab.stdout if line.startswith("Serving on"))
        connection = http.client.HTTPConnection(re.search(r"localhost:\d+", banner)[0], timeout=300)
        connection.request("POST", "/echo", "echo=hello")
        reply = json.load(connection.getresponse())
    finally:
        dlab.terminate()
        dlab.communicate()
print(reply)
assert reply == {"type": "echo_ok", "echo": "hello"} and dlab.returncode == 0
