---------------------------- MODULE TrafficLight ----------------------------
(* Project 2's crossing. TrafficLight.qnt is the Quint equivalent,          *)
(* definition for definition.                                               *)
EXTENDS Naturals

\* How long a colour lasts, in seconds.
Green == [EW |-> 30, NS |-> 60]
ShortestGreen == 15
Yellow == 5

VARIABLES
  light,    \* the colour in each direction
  seconds,  \* the seconds since the last change
  asked     \* the directions with a pending button press

vars == <<light, seconds, asked>>

Directions == {"NS", "EW"}

Other(d) == IF d = "NS" THEN "EW" ELSE "NS"

\* The direction that is not red.
Moving == IF light["NS"] # "red" THEN "NS" ELSE "EW"

Init ==
  /\ light = [EW |-> "green", NS |-> "red"]
  /\ seconds = 0
  /\ asked = {}

\* How many seconds Moving stays green, given pending presses for the directions in a.
End(a) == IF Other(Moving) \in a THEN ShortestGreen ELSE Green[Moving]

\* Whether it is time for the next colour, after s seconds of the current colour.
Due(s, a) == IF light[Moving] = "green" THEN s >= End(a) ELSE s >= Yellow

\* Time passes, and no light changes.
Stay(s, a) ==
  /\ ~Due(s, a)
  /\ light' = light
  /\ seconds' = s
  /\ asked' = a

TurnYellow(s, a) ==
  /\ light[Moving] = "green"
  /\ Due(s, a)
  /\ light' = [light EXCEPT ![Moving] = "yellow"]
  /\ seconds' = 0
  /\ asked' = a

TurnGreen(s, a) ==
  /\ light[Moving] = "yellow"
  /\ Due(s, a)
  /\ light' = [light EXCEPT ![Moving] = "red", ![Other(Moving)] = "green"]
  /\ seconds' = 0
  /\ asked' = a \ {Other(Moving)}

\* Any change that is due happens in the same step.
Change(s, a) ==
  \/ Stay(s, a)
  \/ TurnYellow(s, a)
  \/ TurnGreen(s, a)

\* The two kinds of events.
Tick == Change(seconds + 1, asked)

Press(d) == Change(seconds, IF light[d] = "green" THEN asked ELSE asked \union {d})

Next ==
  \/ Tick
  \/ \E d \in Directions : Press(d)

\* The whole specification: the initial state, the allowed steps, and the guarantee that time passes.
Spec == Init /\ [][Next]_vars /\ WF_vars(Tick)

-----------------------------------------------------------------------------
\* What must hold in every state.
TypeOK ==
  /\ light \in [Directions -> {"green", "yellow", "red"}]
  /\ seconds \in 0..59
  /\ asked \subseteq Directions

\* At least one direction is red.
Safe == \E d \in Directions : light[d] = "red"

\* At least one direction is not red. An all-red crossing is safe but useless.
OneMoves == \E d \in Directions : light[d] # "red"

\* What must happen infinitely often.
EveryoneGetsThrough == \A d \in Directions : []<>(light[d] = "green")
=============================================================================
