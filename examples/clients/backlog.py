"""Appends each line of a file to `orders`, a thousand lines in each request. See docs/how-to/clients.md."""
import itertools, os, sys
from http.client import HTTPConnection

node = HTTPConnection("127.0.0.1:7400", timeout=60)
headers = {"Authorization": "Bearer " + os.environ["TOKEN"], "Content-Type": "application/x-ndjson"}

with open(sys.argv[1], "rb") as file:
    while lines := b"".join(itertools.islice(file, 1_000)):
        node.request("POST", "/topics/orders", lines, headers)
        answer = node.getresponse()
        text = answer.read().decode()  # the connection is free for the next request once the answer is read
        if answer.status != 201: sys.exit(text)
