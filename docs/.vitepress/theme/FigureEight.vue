<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from "vue"
import { data as moments } from "./figure-8.data.ts"

/** Captions for the front page quiz, which shows the end of Figure 8 as replayed by the lab. They assume no knowledge of the paper. */
const captions = [
  "A client wrote x=2. The entry is on three of the five servers, so the leader said “saved”. Can it still be lost?",
  "The leader is cut off. n5 is back with an entry of its own and asks for votes.",
  "n2 and n3 vote for n5, as the rules require: its last entry is from a later term than theirs.",
  "n5 overwrites the entry: x=2 is lost, although a client was told “saved”. The first leader was missing one condition, which you will write in project 6.",
]

const at = ref(0)
const guess = ref<"yes" | "no">()
const moment = computed(() => moments[at.value])
const isLast = computed(() => at.value === captions.length - 1)
const buttons = useTemplateRef<HTMLElement>("buttons")

async function show(index: number): Promise<void> {
  at.value = index
  await nextTick()
  buttons.value?.querySelector("button")?.focus({ preventScroll: true })
}

async function answer(choice: "yes" | "no"): Promise<void> {
  guess.value = choice
  await show(1)
}
</script>

<template>
  <figure class="figure-eight">
    <figcaption aria-live="polite">{{ captions[at] }}</figcaption>
    <ul>
      <li
        v-for="{ id, status, log } in moment"
        :key="id"
        :class="{ isolated: status === 'cut off', leader: status === 'leader' }"
      >
        <strong>{{ id }}</strong>
        <span class="status">{{ status }}</span>
        <span
          v-for="{ term, isCommitted } in log"
          :key="term"
          class="entry"
          :class="{ committed: isCommitted }"
          :style="`--colour: var(--t${term})`"
        >
          x={{ term }}
        </span>
      </li>
    </ul>
    <div ref="buttons" class="choices">
      <template v-if="at === 0">
        <button @click="answer('no')">No, a majority has it</button>
        <button @click="answer('yes')">Yes, it can</button>
      </template>
      <template v-else-if="!isLast">
        <button class="primary" @click="show(at + 1)">Next</button>
        <small>{{ guess === "yes" ? "You are right. Watch how." : "It can. Watch how." }}</small>
      </template>
      <template v-else>
        <!-- Without a target, VitePress would look for the lab among its own pages. -->
        <a class="primary" href="lab/index.html#scene=figure-8" target="_self">Run these servers yourself</a>
        <button @click="show(0)">Replay</button>
      </template>
    </div>
  </figure>
</template>
