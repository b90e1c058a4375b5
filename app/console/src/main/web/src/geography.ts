/** Latitude and longitude. */
export type Place = readonly [number, number];

/** By prefix of the region name: continents, cities and cloud regions. */
const KNOWN: readonly (readonly [string, Place])[] = [
  ["eu europe eu-central frankfurt germany", [50, 9]],
  ["eu-west dublin northeurope", [53, -6]],
  ["eu-west-2 europe-west2 uk london", [51.5, 0]],
  ["eu-west-3 paris", [49, 2]],
  ["europe-west westeurope amsterdam", [52, 5]],
  ["eu-north europe-north stockholm", [59, 18]],
  ["eu-south milan", [45, 9]],
  ["us us-central centralus na", [41, -95]],
  ["us-east eastus virginia", [39, -77]],
  ["us-east-2 ohio", [40, -83]],
  ["us-west westus california", [37, -122]],
  ["us-west-2 us-west1 oregon", [46, -120]],
  ["ca canada northamerica-northeast", [45, -74]],
  ["sa southamerica brazil brazilsouth", [-23, -47]],
  ["af africa", [-30, 24]],
  ["me dubai", [25, 53]],
  ["ap apac asia southeastasia singapore", [1, 104]],
  ["ap-south asia-south india mumbai", [19, 73]],
  ["ap-east asia-east eastasia hongkong", [22, 114]],
  ["ap-northeast asia-northeast japan japaneast tokyo", [36, 140]],
  ["ap-northeast-2 seoul", [37, 127]],
  ["cn china beijing", [40, 116]],
  ["au australia australiaeast ap-southeast-2 sydney", [-34, 151]],
];

/** A region's coordinates: as configured, or by the longest known prefix of its name. */
export function placeOf(region: string, configured: Readonly<Record<string, Place>>): Place | undefined {
  if (Object.hasOwn(configured, region)) return configured[region];
  return KNOWN.flatMap(([names, place]) => names.split(" ").map((name) => ({ name, place })))
    .filter(({ name }) => new RegExp(`^${name}(?![a-z])`, "i").test(region))
    .toSorted((one, other) => other.name.length - one.name.length)[0]?.place;
}
