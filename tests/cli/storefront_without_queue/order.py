"""The order service has no work in this design, because `pay` records the orders. It only has to listen."""
from plumbing import serve

serve({}, workers=1)
