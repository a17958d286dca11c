// Project 2's crossing. TrafficLight.tla is the TLA+ equivalent, definition for definition.
module TrafficLight {
  type Direction = str
  type Colour = str

  // How long a colour lasts, in seconds.
  pure val Green: Direction -> int = Map("EW" -> 30, "NS" -> 60)
  pure val ShortestGreen = 15
  pure val Yellow = 5

  // The colour in each direction, the seconds since the last change, and the directions with a pending button press.
  var light: Direction -> Colour
  var seconds: int
  var asked: Set[Direction]

  pure val Directions = Set("NS", "EW")

  pure def Other(d: Direction): Direction = if (d == "NS") "EW" else "NS"

  // The direction that is not red.
  def Moving: Direction = if (light.get("NS") != "red") "NS" else "EW"

  action Init = all {
    light' = Map("EW" -> "green", "NS" -> "red"),
    seconds' = 0,
    asked' = Set(),
  }

  // How many seconds Moving stays green, given pending presses for the directions in a.
  def End(a: Set[Direction]): int =
    if (a.contains(Other(Moving))) ShortestGreen else Green.get(Moving)

  // Whether it is time for the next colour, after s seconds of the current colour.
  def Due(s: int, a: Set[Direction]): bool =
    if (light.get(Moving) == "green") s >= End(a) else s >= Yellow

  // Time passes, and no light changes.
  action Stay(s: int, a: Set[Direction]): bool = all {
    not(Due(s, a)),
    light' = light,
    seconds' = s,
    asked' = a,
  }

  action TurnYellow(s: int, a: Set[Direction]): bool = all {
    light.get(Moving) == "green",
    Due(s, a),
    light' = light.set(Moving, "yellow"),
    seconds' = 0,
    asked' = a,
  }

  action TurnGreen(s: int, a: Set[Direction]): bool = all {
    light.get(Moving) == "yellow",
    Due(s, a),
    light' = light.set(Moving, "red").set(Other(Moving), "green"),
    seconds' = 0,
    asked' = a.exclude(Set(Other(Moving))),
  }

  // Any change that is due happens in the same step.
  action Change(s: int, a: Set[Direction]): bool = any {
    Stay(s, a),
    TurnYellow(s, a),
    TurnGreen(s, a),
  }

  // The two kinds of events.
  action Tick: bool = Change(seconds + 1, asked)

  action Press(d: Direction): bool =
    Change(seconds, if (light.get(d) == "green") asked else asked.union(Set(d)))

  action Next: bool = any {
    Tick,
    nondet d = oneOf(Directions)
    Press(d),
  }

  // What must hold in every state.
  val TypeOK = and {
    Directions.forall(d => Set("green", "yellow", "red").contains(light.get(d))),
    0.to(59).contains(seconds),
    asked.subseteq(Directions),
  }

  // At least one direction is red.
  val Safe = Directions.exists(d => light.get(d) == "red")

  // At least one direction is not red. An all-red crossing is safe but useless.
  val OneMoves = Directions.exists(d => light.get(d) != "red")

  // What must happen infinitely often. `quint run` does not check it; TLC does, using the fairness in Spec.
  temporal EveryoneGetsThrough =
    Directions.forall(d => always(eventually(light.get(d) == "green")))

  // For `quint run`. The same steps as Next, but most of them are ticks. Otherwise, a green light would never last its full time.
  action init = Init
  action step: bool = {
    nondet roll = oneOf(1.to(10))
    if (roll == 1) Next else Tick
  }
}
