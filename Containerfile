# ecos in a container. docs/reference/running.md#in-a-container says how to run it.
# Its Python is the newest that CrewAI runs on.
FROM docker.io/library/python:3.13.9-slim-bookworm AS build
WORKDIR /src
RUN python -m venv /opt/ecos
COPY requirements/base.txt requirements/crew.txt requirements/dev.txt requirements/
# yes adds CrewAI (1 GB), which a language model needs. crew.txt has all of base.txt.
ARG CREWS=no
RUN case "$CREWS" in yes) lock=crew ;; no) lock=base ;; *) echo "CREWS is '$CREWS': give yes or no" >&2; exit 2 ;; esac \
 && /opt/ecos/bin/pip install --no-cache-dir --no-deps --require-hashes --only-binary :all: -r "requirements/$lock.txt"
# What builds ecos is locked too, and stays in this stage.
RUN awk '/^[a-z]/ { wanted = /^flit-core==/ } wanted' requirements/dev.txt > requirements/build.txt \
 && python -m pip install --no-cache-dir --no-deps --require-hashes --only-binary :all: -r requirements/build.txt
COPY pyproject.toml README.md LICENSE ./
COPY bot bot
RUN python -m pip wheel --no-deps --no-build-isolation --no-index --wheel-dir dist . \
 && /opt/ecos/bin/pip install --no-deps --no-index dist/*.whl \
 && /opt/ecos/bin/pip uninstall --yes pip
# By this file, ecos knows to advise a new image, and no pip.
RUN touch /opt/ecos/built-as-image

FROM docker.io/library/python:3.13.9-slim-bookworm
RUN useradd --system --uid 10001 --home-dir /data --no-create-home --shell /usr/sbin/nologin ecos \
 && install --directory --owner=ecos --group=ecos --mode=0700 /data
COPY --from=build /opt/ecos /opt/ecos
ENV PATH=/opt/ecos/bin:$PATH ECOS_DATA_DIR=/data ECOS_HOST=0.0.0.0 ECOS_PORT=8000
USER 10001
WORKDIR /data
VOLUME /data
EXPOSE 8000
HEALTHCHECK --start-period=60s CMD ["python", "-c", "import httpx2; httpx2.get('http://127.0.0.1:8000/readyz', trust_env=False).raise_for_status()"]
ENTRYPOINT ["ecos"]
CMD ["serve"]
