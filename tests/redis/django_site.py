"""A site's cache and logins. Usage: python django_site.py BACKEND URL REDIS_MULTI"""

import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

import django
from django.conf import settings

BACKEND, URL, MULTI = sys.argv[1:]
settings.configure(
    SECRET_KEY="test",
    CACHES={"default": {"BACKEND": BACKEND, "LOCATION": URL}},
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    INSTALLED_APPS=[f"django.contrib.{it}" for it in ["auth", "contenttypes", "sessions"]],
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
)
django.setup()

from django.contrib.auth import get_user, get_user_model  # noqa: E402
from django.core.cache import cache  # noqa: E402
from django.core.management import call_command  # noqa: E402
from django.test import Client  # noqa: E402

expect = unittest.TestCase().assertEqual

expect([cache.add("new", it, 9000) for it in "ab"], [True, False])
if MULTI == "batch":
    cache.set_many({"a": [1], "b": "two"}, 9000)
else:
    expect([cache.add("a", [1], 9000), cache.add("b", "two", 9000)], [True, True])
expect(cache.get_many(["a", "b", "c"]), {"a": [1], "b": "two"})
expect((cache.touch("a", None), cache.touch("c"), cache.get_or_set("c", 3)), (True, False, 3))
cache.set("k" * 250, "portable")
expect(cache.get("k" * 250), "portable")
cache.set("hits", 0)
with ThreadPoolExecutor(8) as pool:
    expect(sorted(pool.map(lambda _: cache.incr("hits"), range(400))), list(range(1, 401)))
if hasattr(cache, "lock"):
    with cache.lock("job", timeout=9000):
        expect(cache.lock("job").acquire(blocking=False), False)
    expect(cache.ttl("a"), None)
    if MULTI == "batch":
        expect(cache.delete_pattern("[ab]"), 2)
if MULTI == "batch":
    cache.delete_many(["c", "hits", "none"])
else:
    expect([cache.delete(it) for it in ["c", "hits", "none"]], [True, True, False])
expect(cache.get_many(["c", "hits", "new"]), {"new": "a"})

call_command("migrate", verbosity=0)
get_user_model().objects.create_user("ada", password="secret")
browser = Client()
expect(browser.login(username="ada", password="secret"), True)
expect(get_user(browser).username, "ada")
cache.clear()
expect(get_user(browser).is_authenticated, False)
print("OK")
