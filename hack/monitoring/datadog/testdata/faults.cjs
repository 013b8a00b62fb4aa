// Reads a JSON list of {model, body} from standard input, and prints for each what Datadog's client library does not
// accept in it. The library keeps an unknown value or key instead of refusing it, so this searches its result for them.
const library = "@datadog/datadog-api-client/dist/packages";
const { ObjectSerializer } = require(`${library}/datadog-api-client-v1/models/ObjectSerializer`);
const { UnparsedObject } = require(`${library}/datadog-api-client-common/util`);

Error.stackTraceLimit = 0; // the library throws for each model that a widget is not

function faultsOf(value, path) {
  if (value instanceof UnparsedObject) {
    return [`${path}: no model accepts ${JSON.stringify(value._data).slice(0, 300)}`];
  }
  if (value === null || typeof value !== "object") {
    return [];
  }
  return Object.entries(value).flatMap(([key, inner]) =>
    key === "additionalProperties"
      ? Object.keys(inner).map((unknown) => `${path}: unknown key ${unknown}`)
      : faultsOf(inner, `${path}.${key}`),
  );
}

function check({ model, body }) {
  try {
    return faultsOf(ObjectSerializer.deserialize(body, model), model);
  } catch (error) {
    return [`${model}: ${error.message}`];
  }
}

console.log(JSON.stringify(JSON.parse(require("node:fs").readFileSync(0, "utf8")).map(check)));
