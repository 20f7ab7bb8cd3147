import hashlib, logging
from celery import shared_task
from .models import Upload

log = logging.getLogger(__name__)


@shared_task
def digest(pk, rid):
    log.info("rid=%s digest of upload %s", rid, pk)
    u = Upload.objects.get(pk=pk)
    u.digest = hashlib.sha256(open("/uploads/" + u.name, "rb").read()).hexdigest()
    u.save()


@shared_task
def tick():
    log.info("tick")
