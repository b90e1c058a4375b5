# From surefire's reports: what each module's test classes took, the slowest classes, and how many tests passed.
function count(name,   part) { split(suite, part, " " name "=\""); return part[2] + 0 }

FILENAME ~ /budgets$/ {
  if ($1 != "#") budget[$1] = $2
  next
}

match($0, /<testsuite [^>]*>/) {
  suite = substr($0, RSTART, RLENGTH)
  split(suite, part, " name=\""); sub("\".*", "", part[2])
  module = FILENAME; sub("^[.]/", "", module); sub("/target/.*", "", module)
  tests[module] += count("tests")
  seconds[module] += count("time")
  class[++classes] = sprintf("%8.1f  %5d  %s %s", count("time"), count("tests"), module, part[2])
  bad = count("failures") + count("errors")
  failed += bad
  if (bad) guilty[++guilties] = module " " part[2]
  skipped += count("skipped")
  passed += count("tests") - count("failures") - count("errors") - count("skipped")
}

END {
  print "\n SECONDS  BUDGET  TESTS  MODULE (its classes run side by side: this is their sum)"
  sort = "sort -rn"
  for (module in tests) {
    over = budget[module] && seconds[module] > budget[module] ? "  OVER ITS BUDGET" : ""
    printf "%8.1f  %6s  %5d  %s%s\n", seconds[module], budget[module], tests[module], module, over | sort
  }
  close(sort)
  print "\n SECONDS  TESTS  SLOWEST CLASSES"
  sort = "sort -rn | head -n 20"
  for (i = 1; i <= classes; i++) print class[i] | sort
  close(sort)
  if (guilties) print "\nFAILED"
  for (i = 1; i <= guilties; i++) print "  " guilty[i]
  printf "\n%d passed, %d failed, %d skipped\n", passed, failed, skipped
  if (!passed && !failed) print "No test ran."
  exit failed > 0 || !passed
}
