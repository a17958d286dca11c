# The workshop with Python and Go, for grading submissions that need --trust. See docs/teach/grading.md.
FROM node:24
RUN apt-get update && apt-get install -y --no-install-recommends python3 golang-go
# The class's clone belongs to a user that the container does not know.
RUN git config --system safe.directory '*'
COPY . /workshop
WORKDIR /workshop
RUN npm ci --no-audit --no-fund && mkdir -p .workshop && chmod -R a+rwX .workshop
# Any user can then run it, and Go has a place for its cache.
ENV HOME=/tmp
WORKDIR /course
ENTRYPOINT ["node", "/workshop/workshop/bin/workshop.js"]
