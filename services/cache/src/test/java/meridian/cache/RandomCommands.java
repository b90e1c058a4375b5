package meridian.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.base.Machine;
import meridian.testkit.SeededRandomness;

/** Generator of random valid and invalid commands. */
public final class RandomCommands {
    /**
     * What may stand for a word: {@code s l h t z x g b p} for a key that usually has a string, a list, a hash, a set, a sorted
     * set, a stream, places, bits, or a count of different things, {@code k} for any of them, {@code v} for a value, {@code f}
     * for a field or member, {@code n} for a number, {@code r} for one with a fraction, {@code i} for a place in a stream. Scores of {@code y} are all the same.
     */
    private static final String FORMS = """
            get s|set s v|set s v nx|set s v xx|set s v get|set s n|setnx s v|getset s v|getdel s|append s v|strlen s
            mget s s k|mset s v s v|msetnx s v s v|getrange s n n|setrange s N v|incr s|decr s|incrby s n|decrby s n
            incrbyfloat s r|setex s 1000 v|psetex s 100000 v|getex s persist|getex s ex 1000|lcs s s|lcs s s len|substr s n n
            lcs s s idx|lcs s s idx minmatchlen 2 withmatchlen
            del k|unlink k k|exists k k k|type k|ttl k|expire k 1000|expire k 1000 nx|expire k 2000 gt|expire k 500 lt
            expire k -1|persist k|rename k k|renamenx k k|copy k k|copy k k replace|touch k k|object refcount z|dbsize
            sort l alpha|sort t alpha desc|sort l|sort l alpha limit 0 2|sort l by w_* get #
            lpush l v|rpush l v v|lpushx l v|rpushx l v|lpop l|rpop l|lpop l N|llen l|lrange l n n|lindex l n|lset l n v
            lrem l n v|ltrim l n n|linsert l before v v|linsert l after v v|lpos l v|lpos l v count 0|lpos l v rank -1
            lmove l l left right|rpoplpush l l|lmpop 2 l l left|lmpop 1 l right count 2|blpop l l 0.001|brpop l 0.001
            hset h f v|hset h f v f v|hmset h f v|hsetnx h f v|hget h f|hmget h f f|hgetall h|hkeys h|hvals h|hlen h
            hexists h f|hstrlen h f|hdel h f|hincrby h f n|hincrbyfloat h f r|hrandfield h 100|hscan h 0 count 1000
            sadd t f|sadd t f f f|srem t f|smembers t|sismember t f|smismember t f f|scard t|smove t t f|sinter t t
            sunion t t|sdiff t t|sinterstore t t t|sunionstore t t t|sdiffstore t t t|sintercard 2 t t|spop t 100
            srandmember t 100|sscan t 0 count 1000|sintercard 2 t t limit 1
            zadd z r f|zadd z r f r f|zadd z nx r f|zadd z xx r f|zadd z gt r f|zadd z lt ch r f|zadd z incr r f
            zincrby z r f|zrem z f|zcard z|zscore z f|zmscore z f f|zrank z f|zrevrank z f|zcount z r r|zcount z -inf (r
            zrange z n n|zrange z n n withscores|zrange z n n rev|zrange z r r byscore|zrange z (r +inf byscore limit 0 2
            zrange y + - bylex rev|zrangebyscore z r r withscores|zrevrangebyscore z r r|zrangebylex y - +|zrevrange z n n
            zadd y 0 f|zadd y 0 f 0 f|zrangebylex y [f (f|zlexcount y - +|zremrangebylex y [f +|zremrangebyrank z n n|zremrangebyscore z r r|zpopmin z|zpopmax z N
            zrangestore z z n n|zunion 2 z z|zinter 2 z t withscores|zdiff 2 z z|zunionstore z 2 z z weights 2 3
            zinterstore z 2 z z aggregate max|zdiffstore z 2 z z|zintercard 2 z z|zmpop 1 z min|bzpopmin z 0.001
            zrandmember z 100 withscores|zscan z 0 count 1000|zunionstore z 2 t z aggregate min
            setbit b N 1|setbit b N 0|getbit b N|bitcount b|bitcount b n n|bitcount b n n bit|bitpos b 1|bitpos b 0
            bitpos b 1 n|bitpos b 0 n n|bitop and b b b|bitop or b b b|bitop xor b b b|bitop not b b
            bitfield b set u8 N n|bitfield b incrby i5 N n|bitfield b overflow sat incrby u4 N n get u4 N
            bitfield b overflow fail incrby u3 N n|bitfield_ro b get i16 N
            pfadd p f|pfadd p f f f|pfcount p|pfcount p p|pfmerge p p p
            geoadd g 13.361389 38.115556 f|geoadd g 15.087269 37.502669 f|geoadd g 2.35 48.85 f|geopos g f f|geohash g f
            geodist g f f km|geosearch g frommember f byradius 300 km asc withdist
            geosearch g fromlonlat 15 37 bybox 400 400 km asc withcoord withdist withhash|georadius g 15 37 200 km asc
            geosearchstore g g fromlonlat 15 37 byradius 2000 km
            xadd x i f v|xadd x i f v f v|xadd x maxlen 3 i f v|xlen x|xrange x - +|xrange x i +|xrevrange x + - count 2
            xdel x i|xtrim x maxlen N|xread streams x i|xread count 1 streams x x 0 i|xgroup create x g1 0|xgroup destroy x g1
            xgroup create x g1 $ mkstream|xreadgroup group g1 c1 streams x >|xreadgroup group g1 c2 count 1 streams x >
            xreadgroup group g1 c1 streams x 0|xack x g1 i|xpending x g1|xclaim x g1 c2 0 i justid|xautoclaim x g1 c1 0 - justid
            xgroup setid x g1 i|xgroup createconsumer x g1 c3|xgroup delconsumer x g1 c1|xsetid x i
            multi|exec|discard|watch s|unwatch
            eval return{KEYS[1],ARGV[1],#ARGV} 1 s v|eval return(redis.call('incr',KEYS[1])) 1 s|eval return(1.9) 0
            eval return(redis.pcall('lpush',KEYS[1],'a')) 1 k|eval return(cjson.encode({1,2,'x'})) 0
            eval return(cjson.decode(ARGV[1])[2]) 0 [1,"two"]|eval return(bit.band(n,255)) 0|eval return{1,2,nil,3} 0
            eval return(redis.sha1hex(ARGV[1])) 0 v|eval return(struct.pack('>I2',258)) 0|eval return(false) 0
            eval return{ok='fine'} 0|eval return(tostring(redis.call('get',KEYS[1]))) 1 s
            eval return(cmsgpack.unpack(cmsgpack.pack(ARGV[1]))) 0 v|eval return(#redis.call('keys','*')>0) 0
            nonsense v|get|set s|hset h f|lpush l|zadd z notanumber f|expire k|incrby s x|ping|ping v|echo v|select 0|select 99
            dump nokey|randomkey2|publish f v|pubsub numsub f|script exists v|wait2 0 0
            """;

    private static final List<String> FORM_LIST = Arrays.stream(FORMS.split("[|\\n]"))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .toList();

    private static final String KEY_KINDS = "slhtzxb";
    private static final String COARSE_TTL =
            "local t = redis.call('ttl', KEYS[1]) return t < 0 and t or math.ceil(t / 500)";

    private final SeededRandomness random;
    private final long begin = Machine.clock().unixMillis() / 1000;
    private int entries;

    public RandomCommands(SeededRandomness random) {
        this.random = random;
    }

    public String[] next() {
        return fill(FORM_LIST.get(random.nextInt(FORM_LIST.size())));
    }

    /** One command of each form. */
    List<String[]> all() {
        return FORM_LIST.stream().map(this::fill).toList();
    }

    private String[] fill(String form) {
        List<String> args = new ArrayList<>();
        for (String part : form.split(" ", -1)) {
            args.add(args.isEmpty() ? part : word(part));
        }
        return args.toArray(String[]::new);
    }

    private String word(String part) {
        String before = part.startsWith("(") || part.startsWith("[") ? part.substring(0, 1) : "";
        String rest = part.substring(before.length());
        return rest.length() == 1 ? before + value(rest.charAt(0)) : part;
    }

    private String value(char kind) {
        return switch (kind) {
            case 's', 'l', 'h', 't', 'z', 'x', 'b' -> key(kind);
            // Their texts are our own.
            case 'p', 'g' -> kind + "{" + random.nextInt(4) + "}";
            case 'y' -> "y";
            case 'k' -> key(KEY_KINDS.charAt(random.nextInt(KEY_KINDS.length())));
            case 'v' -> random.pick(List.of("a", "bb", "hello", "10", "-3", "", "x y", "3.5", "foo", "abcab"));
            case 'f' -> random.pick(List.of("f1", "f2", "f3", "f4", "f5", "10", "zz"));
            case 'n' -> random.pick(List.of("0", "1", "-1", "2", "-2", "3", "5", "-100", "100", "7"));
            case 'N' -> random.pick(List.of("0", "1", "2", "3", "5", "17", "40"));
            case 'r' -> random.pick(List.of("0", "1", "-1", "2.5", "1.25", "3", "10", "-0.5", "100"));
            case 'i' -> random.nextInt(4) == 0 ? "2-1" : (entries += random.nextInt(2)) + "-1";
            default -> String.valueOf(kind);
        };
    }

    /** Now and then one of another kind. */
    private String key(char kind) {
        char chosen = random.nextInt(40) == 0 ? KEY_KINDS.charAt(random.nextInt(KEY_KINDS.length())) : kind;
        return chosen + "{" + random.nextInt(4) + "}";
    }

    /** A command whose reply does not depend on the time. */
    public String[] nextTimeless() {
        String[] command = next();
        if (command[0].equals("ttl")) {
            return new String[] {"eval", COARSE_TTL, "1", command[1]};
        }
        if (command[0].equals("expire") && command.length == 4) {
            return new String[] {"expireat", command[1], Long.toString(begin + Long.parseLong(command[2])), command[3]};
        }
        return command;
    }
}
