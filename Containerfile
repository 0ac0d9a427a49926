# ecos in a container. docs/reference/running.md#run-it-as-a-service says how to run it.
FROM docker.io/library/python:3.13.9-slim-bookworm AS build
WORKDIR /src
RUN python -m venv /opt/ecos
COPY requirements/base.txt requirements/dev.txt requirements/
RUN /opt/ecos/bin/pip install --no-cache-dir --no-deps --require-hashes --only-binary :all: -r requirements/base.txt
# What builds ecos is locked too, and stays in this stage.
RUN awk '/^[a-z]/ { wanted = /^flit-core==/ } wanted' requirements/dev.txt > requirements/build.txt \
 && python -m pip install --no-cache-dir --no-deps --require-hashes --only-binary :all: -r requirements/build.txt
COPY pyproject.toml README.md LICENSE ./
COPY bot bot
RUN python -m pip wheel --no-deps --no-build-isolation --no-index --wheel-dir dist . \
 && /opt/ecos/bin/pip install --no-deps --no-index dist/*.whl \
 && /opt/ecos/bin/pip uninstall --yes pip

FROM docker.io/library/python:3.13.9-slim-bookworm
RUN useradd --system --uid 10001 --home-dir /data --no-create-home --shell /usr/sbin/nologin ecos \
 && install --directory --owner=ecos --group=ecos --mode=0700 /data
COPY --from=build /opt/ecos /opt/ecos
ENV PATH=/opt/ecos/bin:$PATH ECOS_DATA_DIR=/data ECOS_HOST=0.0.0.0 ECOS_PORT=8000
USER 10001
WORKDIR /data
VOLUME /data
EXPOSE 8000
HEALTHCHECK --start-period=60s CMD ["python", "-c", "import httpx; httpx.get('http://127.0.0.1:8000/readyz', trust_env=False).raise_for_status()"]
ENTRYPOINT ["ecos"]
CMD ["serve"]
