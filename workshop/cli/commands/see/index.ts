/** The commands that run a project, so that one can watch it. */
import type { Command } from "commander"
import {
  lazyAction,
  integer,
  milestoneOption,
  onOption,
  programOptions,
  projectOption,
  subjectOption,
  whoseOption,
  withPageOptions,
} from "../../options.ts"
import { describeClusterPorts, raftPortOffset } from "./cluster-ports.ts"

const firstClientPort = 8001

export function addSeeCommands(program: Command): void {
  withPageOptions(programOptions(program.command("lab"), "cluster"))
    .addOption(milestoneOption("use the network and the crashes of this milestone of the capstone", "cluster"))
    .summary("watch a Raft cluster in the browser, and find its mistakes")
    .description(
      "watch your own Raft cluster in the browser, or a counterexample or a failing test, and see the reason for each step",
    )
    .argument("[scene]", "a scene file or name, a test of projects 5 to 7 (6a.8), or traffic-light for project 2")
    .addOption(subjectOption("whose code to use: mine, reference, theirs, or a folder that contains projects/"))
    .addOption(onOption("which version of the earlier projects to use with your project 7"))
    .option("--bug <id>", "use the reference Raft with this planted bug instead, such as vote-twice or read-no-quorum")
    .option("--seed <seed>", "with a test: run its random schedules with only this seed", integer(0))
    .option("--servers <n>", "the number of servers, 2 to 7", integer(2, 7), 3)
    .option(
      "--cluster",
      "run real project 10 or 11 servers instead: kill them, disconnect them, and see what clients see. " +
        "The servers, and the proxies between them, take free ports besides the page's",
      false,
    )
    .addOption(projectOption("with --cluster: the project whose servers to run"))
    .action(lazyAction(async () => (await import("./lab.ts")).lab))

  addPrograms(program)
}

function addPrograms(program: Command): void {
  program
    .command("run")
    .summary("run a project's program, or a file of your own")
    .description("run a project's program using your code; the reference solution is used for anything not written yet")
    .argument(
      "[N]",
      "the project number (1, 2, 3, 5, 6, 7, 10 or 11), 7j for your own server, or a TypeScript file that may import projects",
    )
    .argument("[options...]", "options for the program, which lists them with --help")
    .addOption(whoseOption("subject", "whose code to run").default("mine"))
    .addOption(onOption("which version of the earlier projects to use"))
    .option("-e, --eval <code>", "run this TypeScript code instead; it can import projects, such as #04-the-log")
    .passThroughOptions()
    .action(lazyAction(async () => (await import("./run-program.ts")).run))

  program
    .command("cli")
    .summary("send commands to a key-value server, like redis-cli")
    .description(
      "send commands to a key-value server of project 1, 10 or 11, like redis-cli; in a cluster, finds the leader",
    )
    .argument("[words...]", "a command, such as SET x 1 (default: read commands until quit)")
    .option("-p, --port <port>", "the server's port: 8001 for the first server of a cluster", integer(1, 65_535), 6380)
    .option("--host <host>", "the server's host", "127.0.0.1")
    .passThroughOptions() // a value may start with a dash, as in SET x -1
    .action(lazyAction(async () => (await import("./run-program.ts")).cli))

  program
    .command("cluster")
    .summary("run real servers, and kill and restart them")
    .description("run project 10 or 11 servers as processes: watch, kill and restart them")
    .addOption(projectOption("the project whose servers to run"))
    .option("--servers <n>", "the number of servers", integer(1, 9), 3)
    .option(
      "--port <port>",
      `the first server's port for clients; the others use consecutive ports, and each also takes the port ` +
        `${raftPortOffset} below its own. So three servers take ${describeClusterPorts(firstClientPort, 3)}`,
      integer(2024, 65_000),
      firstClientPort,
    )
    .addOption(subjectOption().default("mine"))
    .addOption(onOption("which version of the earlier projects to use"))
    .option("--fresh", "delete the data that this code and this number of servers have stored before", false)
    .action(lazyAction(async () => (await import("./cluster.ts")).cluster))

  program
    .command("light")
    .summary("simulate the lamps and buttons of project 2")
    .description("simulate the project 2 traffic light hardware: two lights driven by UDP datagrams")
    .option("--port <port>", "the UDP port to listen on for colour changes", integer(0, 65_535), 20000)
    .option("--controller <host:port>", "where button presses are sent", "127.0.0.1:20001")
    .action(lazyAction(async () => (await import("./light.ts")).light))
}
