# ecos in a container. docs/reference/running.md#in-a-container says how to run it.
FROM docker.io/library/python:3.15.1-slim-trixie AS build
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
# yes adds CrewAI (1 GB) and its Python, which a language model needs. ECOS_LLM chooses the provider's library.
# The bytecode is written now, since the container cannot write there.
ARG CREWS=no
ARG ECOS_LLM=
RUN case "$CREWS" in \
      yes) XDG_DATA_HOME=/opt/ecos/share UV_COMPILE_BYTECODE=1 /opt/ecos/bin/ecos crewai --install ;; \
      no) ;; \
      *) echo "CREWS is '$CREWS': give yes or no" >&2; exit 2 ;; \
    esac
# By this file, ecos knows to advise a new image, and no install.
RUN touch /opt/ecos/built-as-image

FROM docker.io/library/python:3.15.1-slim-trixie
RUN useradd --system --uid 10001 --home-dir /data --no-create-home --shell /usr/sbin/nologin ecos \
 && install --directory --owner=ecos --group=ecos --mode=0700 /data
COPY --from=build /opt/ecos /opt/ecos
ENV PATH=/opt/ecos/bin:$PATH XDG_DATA_HOME=/opt/ecos/share ECOS_DATA_DIR=/data ECOS_HOST=0.0.0.0 ECOS_PORT=8000
USER 10001
WORKDIR /data
VOLUME /data
EXPOSE 8000
HEALTHCHECK --start-period=60s CMD ["python", "-c", "import httpx2; httpx2.get('http://127.0.0.1:8000/readyz', trust_env=False).raise_for_status()"]
ENTRYPOINT ["ecos"]
CMD ["serve"]
