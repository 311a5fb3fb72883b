# test: normal-single  the value 0 counts as a missing key
# next: 0 count as a missing value
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Store(vr.Store):
    def execute(self, request):
        self.data = {key: value for key, value in self.data.items() if value}
        return super().execute(request)


vr.Store = Store
vr.main()
