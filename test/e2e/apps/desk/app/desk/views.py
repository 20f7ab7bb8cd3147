import logging, os, time
from django.http import HttpResponse, JsonResponse
from django.urls import path
from .models import Ticket, Upload
from .tasks import digest

log = logging.getLogger(__name__)
VERSION = "v2"
rid = lambda r: r.headers.get("X-Request-Id", "-")


def home(r):
    return HttpResponse(
        "%s %s tickets=%d\n" % (VERSION, os.environ.get("BANNER", ""), Ticket.objects.count())
    )


def ticket(r):
    return HttpResponse("ticket %d\n" % Ticket.objects.create(title=r.body.decode()).pk)


def upload(r, name):
    open("/uploads/" + name, "wb").write(r.body)
    digest.delay(Upload.objects.create(name=name).pk, rid(r))
    return HttpResponse("stored\n")


def boom(r):
    log.info("rid=%s about to fail", rid(r))
    digest.delay(999999, rid(r))
    raise RuntimeError("rid=%s boom" % rid(r))


def slow(r):
    time.sleep(2)
    return HttpResponse("slow\n")


urlpatterns = [
    path("", home),
    path("ticket", ticket),
    path("upload/<name>", upload),
    path("boom", boom),
    path("slow", slow),
    path("uploads", lambda r: JsonResponse({u.name: u.digest[:8] for u in Upload.objects.all()})),
    path("headers", lambda r: JsonResponse(dict(r.headers))),
    path("healthz", lambda r: HttpResponse("ok")),
]
