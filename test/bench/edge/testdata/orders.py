"""An application for gunicorn, which reads each request and accepts it."""


def application(environment, start_response):
    environment["wsgi.input"].read()
    start_response("200 OK", [("Content-Length", "2")])
    return [b"ok"]
