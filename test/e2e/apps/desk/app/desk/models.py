from django.db import models


class Ticket(models.Model):
    title = models.CharField(max_length=200)


class Upload(models.Model):
    name = models.CharField(max_length=200)
    digest = models.CharField(max_length=64, default="")
