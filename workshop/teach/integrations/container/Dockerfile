# The workshop with Python and Go, for grading submissions that must be trusted. See docs/teach/isolation.md.
FROM node:24
RUN apt-get update && apt-get install -y --no-install-recommends python3 golang-go
COPY . /workshop
WORKDIR /workshop
RUN npm ci --no-audit --no-fund && mkdir -p .workshop && chmod -R a+rwX .workshop
# Any user can then run it, and Go has a place for its cache.
ENV HOME=/tmp
WORKDIR /work
ENTRYPOINT ["sh", "/workshop/workshop/teach/integrations/container/entrypoint.sh"]
