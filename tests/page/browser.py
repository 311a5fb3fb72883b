"""A headless Chromium, driven by its DevTools protocol through two pipes: no port, no library."""
import json
import os
import select
import shutil
import subprocess
import tempfile


def installed():
    return next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)


class Browser:
    """With its one page: `run` evaluates JavaScript there, `size` is the window's."""

    def __init__(self, size=(1300, 1000)):
        self.folder = tempfile.TemporaryDirectory(prefix="dlab-browser-")
        theirs_in, self.out = os.pipe()
        self.into, theirs_out = os.pipe()
        command = [installed(), "--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", f"--user-data-dir={self.folder.name}",
                   "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
                   "--disable-sync",
                   f"--window-size={size[0]},{size[1]}", "--remote-debugging-pipe", "about:blank"]
        self.process = subprocess.Popen(["bash", "-c", f'exec "$@" 3<&{theirs_in} 4>&{theirs_out}', "-", *command],
                                        pass_fds=(theirs_in, theirs_out), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(theirs_in)
        os.close(theirs_out)
        self.rest, self.number, self.events = b"", 0, []
        page = next(t for t in self.call("Target.getTargets")["targetInfos"] if t["type"] == "page")
        self.session = self.call("Target.attachToTarget", targetId=page["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.page(domain + ".enable")

    def read(self):
        while b"\0" not in self.rest:
            if not select.select([self.into], [], [], 90)[0]:
                raise AssertionError("the browser has been silent for 90 s")
            data = os.read(self.into, 1 << 20)
            if not data:
                raise AssertionError("the browser has ended")
            self.rest += data
        line, self.rest = self.rest.split(b"\0", 1)
        return json.loads(line)

    def call(self, method, session=None, **params):
        self.number += 1
        message = {"id": self.number, "method": method, "params": params, **({"sessionId": session} if session else {})}
        data = json.dumps(message).encode() + b"\0"
        while data:
            data = data[os.write(self.out, data):]
        while True:
            answer = self.read()
            if answer.get("id") == self.number:
                if "error" in answer:
                    raise AssertionError(f"{method}: {answer['error']}")
                return answer["result"]
            self.events.append(answer)

    def page(self, method, **params):
        return self.call(method, self.session, **params)

    def wait(self, method):
        """Until the page has said that, since the last call of `forget`."""
        while not any(e["method"] == method for e in self.events):
            self.events.append(self.read())

    def forget(self):
        self.events.clear()

    def open(self, path):
        self.visit(f"file://{path}")

    def visit(self, url):
        self.forget()
        if "loaderId" not in self.page("Page.navigate", url=url):
            self.page("Page.reload")  # only the fragment has changed, so nothing would be loaded
        self.wait("Page.loadEventFired")

    def run(self, script):
        """The value of an expression, after a promise of it has been kept."""
        answer = self.page("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in answer:
            raise AssertionError(f"{script}: {answer['exceptionDetails']}")
        return answer["result"].get("value")

    def key(self, key):
        """As a person presses it, where the focus is."""
        text = {"Enter": "\r", " ": " "}.get(key, key if len(key) == 1 else "")
        self.page("Input.dispatchKeyEvent", type="keyDown", key=key, text=text)
        self.page("Input.dispatchKeyEvent", type="keyUp", key=key)

    def click(self, selector):
        self.mouse("mousePressed", *self.middle(selector))
        self.mouse("mouseReleased", *self.middle(selector))

    def drag(self, selector, to):
        """From where its left end is to a part of its width, with the button held."""
        left, top, width, height = self.box(selector)
        self.mouse("mousePressed", left + 3, top + height / 2)
        for i in range(1, 6):
            self.mouse("mouseMoved", left + width * to * i / 5, top + height / 2)
        self.mouse("mouseReleased", left + width * to, top + height / 2)

    def mouse(self, what, x, y):
        self.page("Input.dispatchMouseEvent", type=what, x=x, y=y, button="left", buttons=1, clickCount=1)

    def middle(self, selector):
        left, top, width, height = self.box(selector)
        return left + width / 2, top + height / 2

    def box(self, selector):
        return self.run(f"(()=>{{const e=document.querySelector({json.dumps(selector)});e.scrollIntoView({{block:'center'}});"
                        "const b=e.getBoundingClientRect();return [b.left,b.top,b.width,b.height]})()")

    def close(self):
        """It ends its own processes, which still write into its folder until then."""
        self.call("Browser.close")
        self.process.wait()
        os.close(self.out)
        os.close(self.into)
        self.folder.cleanup()
