import assert from "node:assert/strict";
import { test } from "node:test";
import type { Cluster, Node } from "./types";
import { regionsOf, roundTrip, without } from "./topology";

function node(id: string, region: string, state: Node["state"] = "up"): Node {
  return { id, region, zone: "a", role: "follower", state };
}

function cluster(nodes: Node[], leader: string, learners: string[] = []): Cluster {
  const voters = nodes.map(({ id }) => id).filter((id) => !learners.includes(id));
  return { nodes, group: { leader, voters, learners } } as unknown as Cluster;
}

const THREE = [node("n1", "eu"), node("n2", "us"), node("n3", "ap")];

test("a majority of the votes goes on without the others", () => {
  const whole = cluster(THREE, "n1");
  assert.equal(without(whole, [THREE[1] as Node]), "goes on");
  assert.equal(without(whole, [THREE[0] as Node]), "pauses");
  assert.equal(without(whole, THREE.slice(1)), "stops");
});

test("nodes that are down and those that only learn are no help", () => {
  const whole = cluster([node("n1", "eu"), node("n2", "us"), node("n3", "ap", "down"), node("n4", "ap")], "n1", ["n4"]);
  assert.equal(without(whole, []), "goes on");
  assert.equal(without(whole, [whole.nodes[1] as Node]), "stops");
});

test("the round trip between regions is the median of those between their nodes", () => {
  const [eu, us] = regionsOf([node("e10", "eu"), node("e2", "eu"), node("u1", "us")]);
  assert.deepEqual(
    eu?.nodes.map(({ id }) => id),
    ["e2", "e10"],
  );
  const trips: [string, string, number | null][] = [
    ["e2", "u1", 90],
    ["e10", "u1", 80],
    ["u1", "e2", 1],
    ["e2", "e10", 2],
  ];
  assert.equal(roundTrip(trips, eu?.nodes ?? [], us?.nodes ?? []), 80);
  assert.equal(roundTrip([["e2", "u1", null]], eu?.nodes ?? [], us?.nodes ?? []), undefined);
});
